"""The sample hospital's desks in the yearly exercise."""

from lab.sample.operations import PATHS
from lab.sample.workplaces import WORKPLACES
from lab.training.exercises.programme import ParticipantRole
from lab.training.exercises.workplace import ExercisesPlugin

PLUGIN = ExercisesPlugin(
    WORKPLACES,
    injects={"angry": "registration", "twice": "cashier", "journalist": ParticipantRole.COMMAND.value},
    paths=PATHS,
)
